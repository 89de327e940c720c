module example {
    requires carousel.embedded;
}
