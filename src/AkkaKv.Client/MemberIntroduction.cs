using AkkaKv.Protocol;

namespace AkkaKv.Client;

/// <summary>
/// Gives a <see cref="MemberProof"/> at the start of a connection. The owner's requests wait until the challenge has arrived, and the owner sees only the
/// replies to its own requests.
/// </summary>
/// <param name="proof">The proof to give.</param>
/// <param name="reachedAddress">The socket's remote address.</param>
/// <param name="send">Writes to the socket.</param>
internal sealed class MemberIntroduction(MemberProof proof, string reachedAddress, Action<OutputBuffer> send)
{
    private readonly Lock _gate = new();
    private readonly OutputBuffer _held = new();
    private bool _isHolding = true;
    private Stage _stage;

    private enum Stage
    {
        AwaitsPong,
        AwaitsChallenge,
        AwaitsVerdict,
        Complete,
    }

    /// <summary>Whether all further replies are the owner's.</summary>
    public bool IsComplete => _stage == Stage.Complete;

    /// <summary>Asks for the challenge.</summary>
    public void Begin(bool isTls)
    {
        // A node ignores the certificate of a connection that begins with CLIENT ROUTED, and that may be the only other login.
        var output = new OutputBuffer();
        _stage = isTls && !proof.HasPassword ? Stage.AwaitsPong : Stage.AwaitsChallenge;
        if (_stage == Stage.AwaitsPong)
        {
            RequestWriter.Write(output, "PING");
        }

        RequestWriter.Write(output, MemberProof.ChallengeRequest);
        send(output);
    }

    /// <summary>Takes the owner's output if it must still wait. Safe from any thread.</summary>
    public bool TryHold(OutputBuffer output)
    {
        lock (_gate)
        {
            if (_isHolding)
            {
                output.MoveTo(_held);
            }

            return _isHolding;
        }
    }

    /// <summary>Handles the next reply. Returns false if it refuses the whole connection, which the owner has to see.</summary>
    public bool Take(ReadOnlySpan<byte> reply)
    {
        // A full node refuses the PING too, but goes on listening.
        if (reply.StartsWith("-DENIED"u8) || (_stage != Stage.AwaitsPong && reply.StartsWith("-ERR max number of clients"u8)))
        {
            _stage = Stage.Complete;
            return false;
        }

        if (_stage != Stage.AwaitsChallenge)
        {
            _stage = _stage == Stage.AwaitsPong ? Stage.AwaitsChallenge : Stage.Complete;
            return true;
        }

        var (position, output) = (0, new OutputBuffer());
        _stage = Stage.Complete;
        if (new ReplyReader().Read(reply, ref position, out var challenge) == ParseStatus.Ok && proof.Answer(challenge.Text, reachedAddress) is { } answer)
        {
            _stage = Stage.AwaitsVerdict;
            RequestWriter.Write(output, answer);
        }

        // Sending may call the owner, so it happens outside the lock. Output that arrives meanwhile is still held, which keeps the order.
        while (TakeHeld(output))
        {
            send(output);
        }

        return true;
    }

    private bool TakeHeld(OutputBuffer output)
    {
        lock (_gate)
        {
            _held.MoveTo(output);
            return _isHolding = output.Length > 0;
        }
    }
}
