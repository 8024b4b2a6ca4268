namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>What a client does with its connection after the requests of a step.</summary>
internal enum ConnectionEnding
{
    None,

    /// <summary>Shuts down its sending side and reads on.</summary>
    HalfClose,

    /// <summary>Closes without reading.</summary>
    Close,

    /// <summary>Sends bytes that are no request.</summary>
    ProtocolError,
}

/// <summary>Requests that stay together when a session is shortened.</summary>
/// <param name="Requests">In a CLIENT command, <c>@2</c> stands for the latest id of client 2.</param>
/// <param name="Ending">What follows them.</param>
internal sealed record SessionStep(IReadOnlyList<Request> Requests, ConnectionEnding Ending = ConnectionEnding.None)
{
    /// <summary>Steps with the same number are one pipeline. The next turn begins when this one has had all its effects.</summary>
    public int Turn { get; init; }

    /// <summary>The client that sends them. It connects if it has no connection.</summary>
    public int Client { get; init; }

    /// <summary>Whether the step needs a turn of its own, because a real Redis would race with the requests around it.</summary>
    public bool IsAlone { get; init; }

    /// <summary>A step of requests whose arguments are divided by blanks.</summary>
    public static SessionStep Of(params string[] lines) => new([.. lines.Select(line => Request.Of(line.Split(' ')))]);

    public static SessionStep Alone(params string[] lines) => Of(lines) with { IsAlone = true };

    /// <summary>Reads turns such as <c>0: MULTI | GET key</c>, whose arguments have no blanks.</summary>
    public static List<SessionStep> Parse(params string[] turns) =>
        [.. turns.Select((turn, number) => Of(turn[3..].Split(" | ")) with { Turn = number, Client = turn[0] - '0' })];

    /// <summary>One line for each turn: the client, and its pipeline as it can be typed into redis-cli.</summary>
    public static string Print(IEnumerable<SessionStep> steps) => string.Join('\n', steps.GroupBy(step => step.Turn).Select(turn =>
        $"  {turn.First().Client}: "
            + $"{string.Join(" | ",
                turn.SelectMany(step => step.Requests))}{(turn.Last().Ending == ConnectionEnding.None ? "" : $" [{turn.Last().Ending}]")}"));
}
