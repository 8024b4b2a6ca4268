using AkkaKv.Engine.Host;

namespace AkkaKv.Engine.State;

/// <summary>Asks the host for a turn of background work, at most once until that turn begins.</summary>
internal sealed class TurnRequests(IServerControl server)
{
    private bool _turnRequested;

    /// <summary>Asks the host to call <c>EngineBackgroundTasks.ContinueWork</c>. Repeated requests result in one call.</summary>
    public void RequestTurn()
    {
        if (!_turnRequested)
        {
            _turnRequested = true;
            server.RequestTurn();
        }
    }

    public void BeginTurn() => _turnRequested = false;
}
