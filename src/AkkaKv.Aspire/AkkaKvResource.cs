using Aspire.Hosting.ApplicationModel;

namespace AkkaKv.Aspire;

/// <summary>An AkkaKv node that runs inside the process of an Aspire app host.</summary>
public sealed class AkkaKvResource : Resource, IResourceWithConnectionString
{
    internal AkkaKvResource(string name, ReferenceExpression connectionString)
        : base(name) => ConnectionStringExpression = connectionString;

    /// <summary>The connection string for StackExchange.Redis. Its value is available once the node serves clients.</summary>
    public ReferenceExpression ConnectionStringExpression { get; }
}
