namespace AkkaKv.Keyspace;

/// <summary>Handles the creation of a key. It must not access the store.</summary>
public delegate void KeyAddedHandler(Database database, ReadOnlySpan<byte> key);
