namespace AkkaKv.Keyspace;

/// <summary>Called when a key's value has been overwritten; <paramref name="before"/> is the old value's type. The handler must not modify the store.</summary>
public delegate void KeyReplacedHandler(Database database, ReadOnlySpan<byte> key, DataType before);
