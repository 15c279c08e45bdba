/** The library is named as a module; the engine behind it is found by itself. */
module com.example.modules {
    requires com.google.protobuf;
    requires org.kingcobra.bft;

    exports com.example.modules;
}
