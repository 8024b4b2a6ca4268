namespace AkkaKv.Engine.Sessions;

/// <summary>A trusted router's connection to a member of a quorum. Both ends count its requests, so the requests carry no numbers.</summary>
public sealed class RouterLink
{
    internal RouterLink(long id, ClientSession session, StoredResults results) => (Id, Session, Unrecorded) = (id, session, new ReplyLog(results));

    /// <summary>A random number that names the connection in records and questions.</summary>
    internal long Id { get; }

    internal ClientSession Session { get; }

    /// <summary>The registration under which replies are kept; 0 while the router wants none kept.</summary>
    internal long RegistrationId { get; set; }

    /// <summary>The last lookup of <see cref="RegistrationId"/>.</summary>
    internal RouterRegistration? Registration { get; set; }

    /// <summary>The registration that this connection keeps alive, if it is a control connection.</summary>
    internal RouterRegistration? Held { get; set; }

    /// <summary>The number of the last request that was received.</summary>
    internal long Number { get; set; }

    /// <summary>The requests since the router's proof. Unlike <see cref="Number"/>, this is right even before the router's first acknowledgement.</summary>
    internal long RequestsSinceProof { get; set; }

    /// <summary>The number of the last request that has changed something.</summary>
    internal long LastWrite { get; set; }

    /// <summary>The number of the last PUBLISH or SPUBLISH outside a transaction.</summary>
    internal long LastPublication { get; set; }

    /// <summary>The number of the last request beside which the client has had none in flight at any shard.</summary>
    internal long AloneRequest { get; set; }

    /// <summary>Whether the router wants the requests behind one that it will repeat to be refused too. On a channel it always does.</summary>
    internal bool KeepsOrder { get => field || Session.Reply.MarksErrors; set; }

    /// <summary>Whether such a request, or a write behind <see cref="LastUnkeptRead"/>, was refused, and the router has not yet begun to repeat.</summary>
    internal bool IsHalted { get; set; }

    /// <summary>The number of the last read whose reply was too large to keep. No write may overtake it, so that the router can repeat it.</summary>
    internal long LastUnkeptRead { get; set; }

    /// <summary>The router has the replies up to this request.</summary>
    internal long Acknowledged { get; set; }

    /// <summary>
    /// The replies that are in no record yet. Those to reads wait here in case a write follows: the router cannot repeat a read that a write has overtaken.
    /// </summary>
    internal ReplyLog Unrecorded { get; }
}
