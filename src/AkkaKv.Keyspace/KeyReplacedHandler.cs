namespace AkkaKv.Keyspace;

/// <summary>Handles the replacement of a key's value of type <paramref name="before"/>. It must not change the store.</summary>
public delegate void KeyReplacedHandler(Database database, ReadOnlySpan<byte> key, DataType before);
