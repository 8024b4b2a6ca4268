using AkkaKv.Protocol;

namespace AkkaKv.Router.Host;

/// <summary>
/// A client's connection while it gives a <see cref="MemberProof"/>, as <c>akkakv cli --data-dir</c> does. It then becomes an ordinary client of the default
/// user, even if that user is off, so that a machine's directory can undo a lockout. It never becomes a member at a data node.
/// </summary>
/// <param name="client">The client's socket.</param>
/// <param name="challenge">Checks the proof.</param>
/// <param name="admit">Gives the socket to a new client that is logged in.</param>
internal sealed class MemberLogin(IRouterSocket client, MemberChallenge challenge, Action admit) : RouterEndpoint
{
    private readonly RequestParser _parser = new() { Unauthenticated = true };
    private readonly RequestBatch _batch = new();
    private readonly ReplyWriter _reply = new(new OutputBuffer());
    private bool _hasFailed;

    public override bool WantsInput => !_hasFailed;

    /// <summary>Answers the request for the challenge.</summary>
    public void Begin(in RequestArguments request)
    {
        challenge.TryAnswer(request, _reply);
        client.Send(_reply.Output);
    }

    public override void OnConnected(IRouterSocket socket)
    {
    }

    public override int OnInput(byte[] buffer, int start, int end)
    {
        if (_parser.Parse(buffer, start, end, _batch, out var consumed) != ParseStatus.Error && _batch.Count == 0)
        {
            return consumed;
        }

        _hasFailed = _batch.Count != 1 || consumed != end || !challenge.TryAnswer(_batch[0], _reply) || !challenge.IsProved;
        if (_hasFailed)
        {
            client.SendAndClose(_reply.Output);
        }
        else
        {
            client.Send(_reply.Output);
            admit();
        }

        return end;
    }

    public override void OnEndOfInput() => client.Close();

    public override void OnDrained()
    {
    }

    public override void OnClosed()
    {
    }
}
