namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>A plan that only sends commands to the owners of its keys. No whole value travels.</summary>
internal abstract class CallPlan : CommandPlan
{
    /// <summary>The plan of a command with keys; null if it needs whole values, or reads several streams.</summary>
    /// <param name="command">The command.</param>
    /// <param name="onlyReads">Whether the whole request only reads.</param>
    public static CallPlan? For(ClientCommand command, bool onlyReads) => command switch
    {
        // Only the client's own session has its fieldsets.
        { Row.FullName: "himport|set" } => null,
        _ when !command.SpansShards || SplitPlan.Applies(command) => new SplitPlan(command, onlyReads),
        _ when PopPlan.Applies(command) => new PopPlan(command),
        _ when ListMovePlan.Applies(command) => new ListMovePlan(command),
        { Row.Name: "smove" } => new SetMovePlan(command),
        _ => BatchMovePlan.Of(command),
    };

    public sealed override void Decide(RoundDecision decision) => Issue(decision);

    /// <inheritdoc cref="CommandPlan.Decide"/>
    public abstract void Issue(IPlanSteps decision);
}
