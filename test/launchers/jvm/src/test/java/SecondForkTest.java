// Inherits its test and its annotation.
class SecondForkTest extends FirstForkTest {}
