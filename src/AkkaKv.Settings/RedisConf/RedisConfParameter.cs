namespace AkkaKv.Settings.RedisConf;

/// <summary>The lines that a redis.conf should have for one parameter.</summary>
/// <param name="Name">The parameter, or <c>user</c>. An old name (<c>slaveof</c>) is treated as its Redis 7 name.</param>
/// <param name="Lines">Its lines in order, often one. None: the file's lines for it are removed.</param>
public sealed record RedisConfParameter(string Name, IReadOnlyList<RedisConfLine> Lines);

/// <summary>One line of a parameter.</summary>
/// <param name="Arguments">The text after the name, quoted where needed; each character is one byte.</param>
/// <param name="IsDefault">Whether the value is the default. The line then replaces an existing one, but is not added to a file that has none.</param>
public readonly record struct RedisConfLine(string Arguments, bool IsDefault = false);
