namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>The servers to compare with, under the names that tests/install-peers and <c>dotnet tool install</c> give them.</summary>
internal static class ComparedServerExecutables
{
    public const string Valkey = "valkey-server";
    public const string Garnet = "garnet-server";

    /// <summary>What tests/install-peers appends to the names of Redis's programs.</summary>
    public const string RedisSuffix = "-8.8";

    /// <summary>The INFO field that identifies each product. Valkey and Garnet also report redis_version, so that field comes last.</summary>
    private static readonly (string Name, string Field)[] Products = [("Valkey", "valkey_version"), ("Garnet", "garnet_version"), ("Redis", "redis_version")];

    /// <summary>The Redis executable to compare with: Redis 8.8 if it is installed, otherwise the system's redis-server.</summary>
    public static string Redis { get; } = Find($"redis-server{RedisSuffix}") is null ? "redis-server" : $"redis-server{RedisSuffix}";

    /// <summary>The full path of a program that is given by a path or is on the PATH, or null.</summary>
    public static string? Find(string program)
    {
        string[] directories = program.Contains('/') ? ["."] : (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        return directories.Select(directory => Path.GetFullPath(Path.Combine(directory, program))).FirstOrDefault(File.Exists);
    }

    /// <summary>Whether the program is installed; prints a message if not.</summary>
    public static bool IsAvailable(string program)
    {
        if (Find(program) is not null)
        {
            return true;
        }

        Console.WriteLine($"{program} is left out: it is not installed.");
        return false;
    }

    /// <summary>Returns a server's product name. For servers other than AkkaKv, the reported version is included.</summary>
    public static string Describe(ServerProcess server)
    {
        if (server.IsOurs)
        {
            return "AkkaKv";
        }

        using var connection = new RespConnection(server.Port);
        foreach (var (name, field) in Products)
        {
            if (connection.InfoText("server", field) is { } version)
            {
                return $"{name} {version}";
            }
        }

        return server.Name;
    }
}
