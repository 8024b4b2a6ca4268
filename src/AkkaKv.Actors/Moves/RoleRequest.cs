using AkkaKv.Network;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Moves;

/// <summary>A replica's request to its master for the role: <c>FAILOVER TO</c> this node, on a connection of its own.</summary>
internal static class RoleRequest
{
    /// <summary>So long the master waits until this node has everything; then it goes on itself.</summary>
    private const int HandoverMaxMs = 10_000;

    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(10);

    /// <summary>Sends it. What comes of it shows in the roles, and in the log if the master refuses.</summary>
    public static void Send(MoveHost host, ShardNode master, ShardNode self) => _ = Task.Run(async () =>
    {
        try
        {
            if (await AskAsync(host, master, self).ConfigureAwait(false) is { } error)
                host.Log.Warning("The master does not give its role to this node: {0}", error);
        }
        catch (Exception problem) when (Connector.IsFailure(problem) || problem is TimeoutException)
        {
            host.Log.Warning("The master could not be asked for its role: {0}", problem.Message);
        }
    });

    private static async Task<string?> AskAsync(MoveHost host, ShardNode master, ShardNode self)
    {
        string[][] requests = [.. host.Login(), ["FAILOVER", "TO", self.Host, $"{self.Port}", "TIMEOUT", $"{HandoverMaxMs}"]];
        var output = new OutputBuffer();
        foreach (var request in requests)
            RequestWriter.Write(output, request);

        var answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        MoveLink? link = null;
        link = new MoveLink(await Connector.ConnectAsync(master.Host, master.Port, host.Tls()).ConfigureAwait(false), host.Traffic, () =>
        {
            if (link is { IsClosed: true } || link?.Replies.Count >= requests.Length)
                answered.TrySetResult();
        });
        try
        {
            link.StartReceiving();
            link.Send(output);
            await answered.Task.WaitAsync(AnswerMax).ConfigureAwait(false);
            return link.Replies.Take().Error;
        }
        finally
        {
            link.Close();
        }
    }
}
