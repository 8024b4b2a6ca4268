namespace AkkaKv.Keyspace;

/// <summary>Hears of a key that had a value of type <paramref name="before"/> and gets another; must not change the store.</summary>
public delegate void KeyReplacedHandler(Database database, ReadOnlySpan<byte> key, DataType before);
