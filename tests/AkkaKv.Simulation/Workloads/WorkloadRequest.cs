namespace AkkaKv.Simulation.Workloads;

/// <summary>One atomic request: a command, or a transaction with its MULTI and EXEC. Its reply is that of the last command.</summary>
internal sealed record WorkloadRequest(string[][] Commands, bool IsWrite)
{
    private const int ShownArgumentsMax = 10;

    public string Name => Commands[^1][0];

    /// <summary>
    /// Whether this is a transaction whose WATCH was sent in an earlier request. Such a transaction must use the same connection as its WATCH.
    /// </summary>
    public bool FollowsWatch { get; init; }

    public static WorkloadRequest Read(params string[] command) => new([command], IsWrite: false);

    public static WorkloadRequest Write(params string[] command) => new([command], IsWrite: true);

    public static WorkloadRequest Transaction(params string[][] commands) => new([["MULTI"], .. commands, ["EXEC"]], IsWrite: true);

    public WorkloadRequest Watching(string key) => this with { Commands = [["WATCH", key], .. Commands] };

    public override string ToString() => string.Join("; ", Commands.Select(Show));

    private static string Show(string[] command) =>
        string.Join(' ', command.Take(ShownArgumentsMax).Select(argument => ReplyClassifier.Shorten(argument, 60)))
            + (command.Length > ShownArgumentsMax ? " ..." : "");
}
