namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>What a client does with its connection after the requests of a step.</summary>
internal enum ConnectionEnding
{
    None,

    /// <summary>The client shuts down its sending side and keeps reading.</summary>
    HalfClose,

    /// <summary>The client closes the connection without reading its replies.</summary>
    Close,

    /// <summary>The client sends bytes that are not valid RESP.</summary>
    ProtocolError,
}

/// <summary>A group of requests in a generated test session. When a failing session is minimised, the group is kept or dropped as a whole.</summary>
/// <param name="Requests">
/// The requests to send. In a CLIENT command, the placeholder <c>@2</c> stands for the current client id of test client number 2.
/// </param>
/// <param name="Ending">What the client does with its connection after the requests.</param>
internal sealed record SessionStep(IReadOnlyList<DifferentialTestCommand> Requests, ConnectionEnding Ending = ConnectionEnding.None)
{
    /// <summary>
    /// The number of the pipeline in which these requests are sent. The test sends the next pipeline only when all effects of this one are complete.
    /// </summary>
    public int Turn { get; init; }

    /// <summary>The number of the client that sends the step's requests. It connects if it has no connection.</summary>
    public int Client { get; init; }

    /// <summary>
    /// Whether these test requests must be sent in a pipeline of their own, because in a real Redis they would race with the requests before and after them.
    /// </summary>
    public bool IsAlone { get; init; }

    /// <summary>Creates a test session step from request lines whose arguments are separated by spaces.</summary>
    public static SessionStep Of(params string[] lines) => new([.. lines.Select(line => DifferentialTestCommand.Of(line.Split(' ')))]);

    public static SessionStep Alone(params string[] lines) => Of(lines) with { IsAlone = true };

    /// <summary>Parses pipelines such as <c>0: MULTI | GET key</c>: a client number, then requests whose arguments contain no spaces.</summary>
    public static List<SessionStep> Parse(params string[] turns) =>
        [.. turns.Select((turn, number) => Of(turn[3..].Split(" | ")) with { Turn = number, Client = turn[0] - '0' })];

    /// <summary>Formats one line per pipeline: the client's number, and the requests as they can be typed into redis-cli.</summary>
    public static string Print(IEnumerable<SessionStep> steps) => string.Join('\n', steps.GroupBy(step => step.Turn).Select(turn =>
        $"  {turn.First().Client}: "
            + $"{string.Join(" | ",
                turn.SelectMany(step => step.Requests))}{(turn.Last().Ending == ConnectionEnding.None ? "" : $" [{turn.Last().Ending}]")}"));
}
