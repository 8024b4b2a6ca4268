using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb;

/// <summary>A sink that also takes values of module types. A file with such a value is refused for any other sink.</summary>
internal interface IModuleValueSink
{
    /// <summary>The module type with this name in RDB files; null if the sink does not accept it.</summary>
    ModuleTypeOperations? FindModule(string name);

    /// <summary>Receives a key of a module type, with all the saved fields of its value.</summary>
    void OnModuleValue(ModuleTypeOperations type, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields, in RdbKeyMetadata facts);
}
