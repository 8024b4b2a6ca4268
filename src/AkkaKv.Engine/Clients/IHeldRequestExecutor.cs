using AkkaKv.Engine.Sessions;

namespace AkkaKv.Engine.Clients;

/// <summary>Runs a request whose wait has ended. It starts again at the top of the engine, because every check must be repeated.</summary>
internal interface IHeldRequestExecutor
{
    ExecutionResult ExecuteHeldBack(ClientSession session, HeldBackRequest request, long nowMs);
}
