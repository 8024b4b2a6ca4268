namespace AkkaKv.Persistence.Aof;

/// <summary>A manifest or a file of commands is malformed. The message says what is wrong and where, without the file's name.</summary>
public sealed class AofFormatException(string message) : Exception(message);
