using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>The states of a client's forwarding.</summary>
/// <remarks>
/// <code>
/// Sending ◄──► BehindBarrier
///   ▲ │             │
///   │ ▼             │
/// Recovering ◄──────┘
/// </code>
/// </remarks>
internal enum ForwardingState
{
    /// <summary>Each request is sent as soon as its order and its connection allow.</summary>
    Sending,

    /// <summary>Nothing is sent until one request, the barrier, is answered.</summary>
    BehindBarrier,

    /// <summary>A request was refused or lost. Nothing is sent until none is in flight, and <see cref="RequestRetryHandler"/> can decide on all.</summary>
    Recovering,
}

/// <summary>Holds a client's <see cref="ForwardingState"/>, and checks its transitions.</summary>
internal struct ForwardingGate
{
    public ForwardingState State { get; private set; }

    /// <summary>The request whose reply all later ones wait for; null if there is none.</summary>
    public RoutedRequest? Barrier { get; private set; }

    /// <summary>Whether the next request may be sent. Lifts a barrier that has been answered.</summary>
    public bool TryPass()
    {
        if (Barrier is { State: RequestState.Answered })
        {
            LiftBarrier();
        }

        return State == ForwardingState.Sending;
    }

    /// <summary>Makes a request the barrier. A recovery needs none, because it waits for all requests.</summary>
    public void WaitFor(RoutedRequest request)
    {
        RouterInvariant.Check(State != ForwardingState.BehindBarrier, "No request is sent behind a barrier");
        if (State == ForwardingState.Sending)
        {
            (State, Barrier) = (ForwardingState.BehindBarrier, request);
        }
    }

    public void LiftBarrier()
    {
        if (State == ForwardingState.BehindBarrier)
        {
            (State, Barrier) = (ForwardingState.Sending, null);
        }
    }

    public void BeginRecovery() => (State, Barrier) = (ForwardingState.Recovering, null);

    public void EndRecovery(int inFlight)
    {
        RouterInvariant.Check(State == ForwardingState.Recovering && inFlight == 0, "A recovery ends only with nothing in flight");
        State = ForwardingState.Sending;
    }
}
