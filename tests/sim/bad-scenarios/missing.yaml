scenario: nothing in it
