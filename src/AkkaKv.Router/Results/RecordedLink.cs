using AkkaKv.Protocol;
using AkkaKv.Router.Masters;

namespace AkkaKv.Router.Results;

/// <summary>
/// The router's end of a connection whose master can record the results of writes. It tells the master when to keep replies, and which ones have arrived.
/// A link on which nothing is written rests, and costs neither side anything.
/// </summary>
/// <param name="id">The name that the master has given the connection.</param>
/// <param name="coversUnknown">Whether each command that the master knows by another name only reads, or has a recorded result.</param>
/// <param name="connection">The connection to the master.</param>
/// <param name="requests">The connection's requests, whose count gives each its number.</param>
internal sealed class RecordedLink(long id, bool coversUnknown, MasterConnection connection, AwaitedReplies requests)
{
    private readonly long _proofNumber = requests.AnsweredCount;
    private long _acknowledged;
    private long _lastWrite;
    private bool _hasWrittenSinceCron;

    public long Id => id;

    /// <summary>The registration under which the master keeps replies; 0 while the link rests.</summary>
    public long Registration { get; private set; }

    /// <summary>The master keeps the replies to the requests after this one.</summary>
    public long KeptAfter { get; private set; }

    /// <summary>The number of the last request that has blocked the master for seconds; 0 if none has.</summary>
    public long StuckRequest { get; private set; }

    /// <summary>Whether a write is in flight whose outcome a master can tell if the connection is lost.</summary>
    public bool AwaitsWrite => _lastWrite > requests.AnsweredCount;

    /// <summary>Whether the link rests although the shard would keep replies.</summary>
    public bool IsResting => Registration == 0 && connection.Shard.Registration.Id != 0;

    /// <summary>Whether a request has changed no data unless it has a result.</summary>
    public bool RulesOut(long number, AwaitedRequest request) =>
        number > KeptAfter && request.IsRecoverable && (coversUnknown || !request.HasUnknownCommand);

    /// <summary>Called before a client's request is written to the connection.</summary>
    /// <param name="request">The client's request.</param>
    /// <param name="expectsWrites">Whether a write may follow before the request is answered.</param>
    public void Prepare(AwaitedRequest request, bool expectsWrites)
    {
        var registration = connection.Shard.Registration.Id;
        if (registration != Registration && (expectsWrites || request.IsRecoverable))
        {
            (Registration, KeptAfter) = (registration, requests.SentCount);
            Acknowledge();
        }
        else if (Registration != 0 && requests.AnsweredCount > _acknowledged)
        {
            Acknowledge();
        }
    }

    /// <summary>Called when a client's request has been written and counted.</summary>
    public void OnSent(AwaitedRequest request)
    {
        if (Registration != 0 && request.IsRecoverable)
        {
            (_lastWrite, _hasWrittenSinceCron) = (requests.SentCount, true);
        }
    }

    public void NoteStuckRequest(long numberSinceProof) => StuckRequest = _proofNumber + numberSinceProof;

    public void Cron()
    {
        // A master does not read from a blocked connection.
        if (!_hasWrittenSinceCron && !AwaitsWrite && connection.NextInFlight is not { Blocks: true })
        {
            Rest();
        }

        _hasWrittenSinceCron = false;
    }

    /// <summary>Lets the master release all results, and keep no more replies. No write may be in flight.</summary>
    public void Rest()
    {
        if (Registration != 0)
        {
            Registration = 0;
            Acknowledge();
            connection.Schedule();
        }
    }

    private void Acknowledge()
    {
        _acknowledged = requests.AnsweredCount;
        connection.Output.Write("*6\r\n$6\r\nCLIENT\r\n$6\r\nROUTED\r\n$3\r\nACK\r\n"u8);
        RequestWriter.WriteArgument(connection.Output, Registration);
        RequestWriter.WriteArgument(connection.Output, _acknowledged);
        RequestWriter.WriteArgument(connection.Output, requests.SentCount);
    }
}
