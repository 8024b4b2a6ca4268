namespace AkkaKv.Settings.RedisConf;

/// <summary>The lines that a redis.conf should have for one parameter.</summary>
/// <param name="Name">The parameter's name, or <c>user</c>. An old name (<c>slaveof</c>) is treated as its Redis 7 name.</param>
/// <param name="Lines">The parameter's lines in order, often just one. If empty, the parameter's lines are removed from the file.</param>
public sealed record RedisConfParameter(string Name, IReadOnlyList<RedisConfLine> Lines);

/// <summary>One line of a parameter in redis.conf.</summary>
/// <param name="Arguments">The text after the name, quoted where needed; each character is one byte.</param>
/// <param name="IsDefault">
/// Whether the parameter has its default value. A line with a default value replaces the parameter's existing line in redis.conf, but is not added if the file
/// has no such line.
/// </param>
public readonly record struct RedisConfLine(string Arguments, bool IsDefault = false);
