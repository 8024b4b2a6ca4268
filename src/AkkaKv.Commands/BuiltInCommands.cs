using AkkaKv.Commands.Catalog;
using AkkaKv.Commands.Handlers;
using AkkaKv.Commands.Handlers.Json;
using AkkaKv.Commands.Handlers.Streams;
using AkkaKv.Commands.Handlers.TimeSeries;
using AkkaKv.Commands.Search;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;
using AkkaKv.Modules;

namespace AkkaKv.Commands;

/// <summary>Registers all value types, handlers and modules with a <see cref="CommandEngine"/>, and finds the modules' state in it.</summary>
public static class BuiltInCommands
{
    /// <summary>Creates an engine that runs all commands on <paramref name="store"/>.</summary>
    public static CommandEngine CreateEngine(
        KeyValueStore store, ServerSettings settings, IServerControl server, IReplicationControl replication, IReplicationStream stream, ulong randomSeed)
    {
        ModuleTypes.Register();
        var engine = new CommandEngine(
            static (engine, status, values) => new CatalogRequests(engine, status, values), store, settings, server, replication, stream, randomSeed);
        var search = new SearchModule(engine, randomSeed);
        engine.Register(search);
        engine.Observers.Register(search.Indexes.Updates);
        engine.Register(new BlockedClaimReaders(engine));
        engine.Register(new TimeSeriesModule(engine));
        engine.Register(new MemoryBudgetModule(engine));
        engine.FedChanges.ModuleValues = new FedJsonReader();
        engine.Handlers.Bind([.. DataTypeHandlers.For(engine), .. ServerHandlers.For(engine), .. ModuleHandlers.All]);
        return engine;
    }

    extension(CommandEngine engine)
    {
        /// <summary>The requests that wait for the cluster's catalog, and the catalog's values.</summary>
        public CatalogRequests Catalog => (CatalogRequests)engine.CatalogGate;

        /// <summary>The search indexes.</summary>
        public IndexCatalog Indexes => engine.Module<SearchModule>().Indexes;

        /// <summary>Runs long search queries in short time slices between other requests.</summary>
        internal QueryScheduler Queries => engine.Module<SearchModule>().Queries;

        /// <summary>Returns the text of INFO EVERYTHING, for callers that are not executing a command.</summary>
        public string Describe(long nowMs) => ServerHandlers.CreateInfo(engine).Everything(engine.CreateContext(nowMs));
    }

    extension(CommandContext context)
    {
        /// <summary>The search indexes.</summary>
        internal IndexCatalog Indexes => context.Module<SearchModule>().Indexes;

        /// <summary>Runs long search queries in short time slices between other requests.</summary>
        internal QueryScheduler Queries => context.Module<SearchModule>().Queries;
    }
}
