namespace AkkaKv.Keyspace;

/// <summary>A callback for when a key is added to a database. The callback must not access the key store.</summary>
public delegate void KeyAddedHandler(Database database, ReadOnlySpan<byte> key);
