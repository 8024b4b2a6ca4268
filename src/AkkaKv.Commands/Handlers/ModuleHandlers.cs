using AkkaKv.Commands.Handlers.BloomFilters;
using AkkaKv.Commands.Handlers.CountMinSketches;
using AkkaKv.Commands.Handlers.CuckooFilters;
using AkkaKv.Commands.Handlers.Json;
using AkkaKv.Commands.Handlers.Search;
using AkkaKv.Commands.Handlers.TDigests;
using AkkaKv.Commands.Handlers.TopK;
using AkkaKv.Commands.Handlers.VectorSets;
using AkkaKv.Commands.Search.Shards;

namespace AkkaKv.Commands.Handlers;

/// <summary>The handlers of the commands of the built-in modules, by the full names of their rows.</summary>
internal static class ModuleHandlers
{
    /// <summary>Creates the handlers for an engine, each with the parts that it uses.</summary>
    public static (string Name, CommandHandler Handler)[] For(CommandEngine engine)
    {
        var indexDefinition = new IndexDefinitionCommands(engine.Server);
        return
        [
            ("json.arrappend", JsonArrayCommands.Append),
            ("json.arrindex", JsonInspectionCommands.ArrayIndex),
            ("json.arrinsert", JsonArrayCommands.Insert),
            ("json.arrlen", JsonInspectionCommands.ArrayLength),
            ("json.arrpop", JsonArrayPopCommand.Run),
            ("json.arrtrim", JsonArrayCommands.Trim),
            ("json.clear", JsonDeleteAndClearCommands.Clear),
            ("json.debug|help", JsonInspectionCommands.Help),
            ("json.debug|memory", JsonInspectionCommands.Memory),
            ("json.del", JsonDeleteAndClearCommands.Delete),
            ("json.forget", JsonDeleteAndClearCommands.Delete),
            ("json.get", JsonGetCommands.Get),
            ("json.merge", JsonMergeCommand.Run),
            ("json.mget", JsonGetCommands.GetMany),
            ("json.mset", JsonMsetCommand.Run),
            ("json.numincrby", JsonArithmeticCommands.Add),
            ("json.nummultby", JsonArithmeticCommands.Multiply),
            ("json.numpowby", JsonArithmeticCommands.Raise),
            ("json.objkeys", JsonInspectionCommands.ObjectKeys),
            ("json.objlen", JsonInspectionCommands.ObjectLength),
            ("json.resp", JsonGetCommands.Resp),
            ("json.set", JsonSetCommand.Run),
            ("json.strappend", JsonToggleAndAppendCommands.AppendText),
            ("json.strlen", JsonInspectionCommands.StringLength),
            ("json.toggle", JsonToggleAndAppendCommands.Toggle),
            ("json.type", JsonInspectionCommands.Type),

            ("bf.add", BloomAddCommands.Add),
            ("bf.card", BloomReadCommands.Cardinality),
            ("bf.debug", BloomReadCommands.Debug),
            ("bf.exists", BloomReadCommands.Exists),
            ("bf.info", BloomReadCommands.Info),
            ("bf.insert", BloomAddCommands.Insert),
            ("bf.loadchunk", BloomChunkCommands.LoadChunk),
            ("bf.madd", BloomAddCommands.AddMany),
            ("bf.mexists", BloomReadCommands.ExistMany),
            ("bf.reserve", BloomAddCommands.Reserve),
            ("bf.scandump", BloomChunkCommands.ScanDump),

            ("cf.add", CuckooChangeCommands.Add),
            ("cf.addnx", CuckooChangeCommands.AddIfAbsent),
            ("cf.compact", CuckooChangeCommands.Compact),
            ("cf.count", CuckooReadCommands.Count),
            ("cf.debug", CuckooReadCommands.Debug),
            ("cf.del", CuckooChangeCommands.Delete),
            ("cf.exists", CuckooReadCommands.Exists),
            ("cf.info", CuckooReadCommands.Info),
            ("cf.insert", CuckooChangeCommands.Insert),
            ("cf.insertnx", CuckooChangeCommands.InsertIfAbsent),
            ("cf.loadchunk", CuckooChunkCommands.LoadChunk),
            ("cf.mexists", CuckooReadCommands.ExistMany),
            ("cf.reserve", CuckooFilterCreator.Reserve),
            ("cf.scandump", CuckooChunkCommands.ScanDump),

            ("cms.incrby", CountMinCommands.IncrementBy),
            ("cms.info", CountMinCommands.Info),
            ("cms.initbydim", CountMinCommands.InitByDimensions),
            ("cms.initbyprob", CountMinCommands.InitByProbability),
            ("cms.merge", CountMinCommands.Merge),
            ("cms.query", CountMinCommands.Query),

            ("topk.add", TopKWriteCommands.Add),
            ("topk.count", TopKReadCommands.Count),
            ("topk.incrby", TopKWriteCommands.IncrementBy),
            ("topk.info", TopKReadCommands.Info),
            ("topk.list", TopKReadCommands.List),
            ("topk.query", TopKReadCommands.Query),
            ("topk.reserve", TopKWriteCommands.Reserve),

            ("tdigest.add", TDigestWriteCommands.Add),
            ("tdigest.byrank", TDigestReadCommands.ByRank),
            ("tdigest.byrevrank", TDigestReadCommands.ByReverseRank),
            ("tdigest.cdf", TDigestReadCommands.Cdf),
            ("tdigest.create", TDigestWriteCommands.Create),
            ("tdigest.info", TDigestReadCommands.Info),
            ("tdigest.max", TDigestReadCommands.Max),
            ("tdigest.merge", TDigestWriteCommands.Merge),
            ("tdigest.min", TDigestReadCommands.Min),
            ("tdigest.quantile", TDigestReadCommands.Quantile),
            ("tdigest.rank", TDigestReadCommands.Rank),
            ("tdigest.reset", TDigestWriteCommands.Reset),
            ("tdigest.revrank", TDigestReadCommands.ReverseRank),
            ("tdigest.trimmed_mean", TDigestReadCommands.TrimmedMean),

            ("vadd", VectorSetAddCommand.Run),
            ("vcard", VectorSetInspectionCommands.Count),
            ("vdim", VectorSetInspectionCommands.Dimensions),
            ("vemb", VectorSetInspectionCommands.Embedding),
            ("vgetattr", VectorSetElementCommands.GetAttributes),
            ("vinfo", VectorSetInspectionCommands.Info),
            ("vismember", VectorSetElementCommands.IsMember),
            ("vlinks", VectorSetInspectionCommands.Links),
            ("vload", VectorSetElementCommands.Load),
            ("vrandmember", VectorSetListingCommands.RandomMember),
            ("vrange", VectorSetListingCommands.Range),
            ("vrem", VectorSetElementCommands.Remove),
            ("vsetattr", VectorSetElementCommands.SetAttributes),
            ("vsim", VectorSimilarityCommand.Run),

            ("ft._list", RoutedSearchRequests.OnlyOnSlotOwners(IndexListAndInfoCommands.List)),
            ("ft.aggregate", SearchCommand.Of(QueryCommands.Aggregate)),
            ("ft.aliasadd", ShardedIndexDefinitionCommands.Of(IndexDefinitionCommands.AddAlias, ShardedIndexDefinitionCommands.HasAlias)),
            ("ft.aliasdel", ShardedIndexDefinitionCommands.Of(IndexDefinitionCommands.DeleteAlias, ShardedIndexDefinitionCommands.LacksAlias)),
            ("ft.aliasupdate", ShardedIndexDefinitionCommands.Of(IndexDefinitionCommands.UpdateAlias)),
            ("ft.alter", ShardedIndexDefinitionCommands.Of(indexDefinition.Alter, ShardedIndexDefinitionCommands.HasFields)),
            ("ft.create", ShardedIndexDefinitionCommands.Of(indexDefinition.Create, ShardedIndexDefinitionCommands.HasIndex)),
            ("ft.cursor|del", SearchCommand.Of(CursorCommands.Delete)),
            ("ft.cursor|help", HelpCommand.Run),
            ("ft.cursor|read", SearchCommand.Of(CursorCommands.Read)),
            ("ft.drop", ShardedIndexDefinitionCommands.Of(DropIndexCommands.Drop, ShardedIndexDefinitionCommands.LacksIndex)),
            ("ft.dropindex", ShardedIndexDefinitionCommands.Of(DropIndexCommands.DropIndex, ShardedIndexDefinitionCommands.LacksIndex)),
            ("ft.info", RoutedSearchRequests.OnlyOnSlotOwners(IndexListAndInfoCommands.Info)),
            ("ft.search", SearchCommand.Of(QueryCommands.Search)),
            ("ft._aliasaddifnx", ShardedIndexDefinitionCommands.Of(IndexDefinitionCommands.UpdateAlias)),
            ("ft._aliasdelifx", ShardedIndexDefinitionCommands.Of(IndexDefinitionCommands.DeleteAliasIfExists)),
            ("ft._alterifnx", ShardedIndexDefinitionCommands.Of(indexDefinition.AlterIfMissing)),
            ("ft._createifnx", ShardedIndexDefinitionCommands.Of(indexDefinition.CreateIfMissing)),
            ("ft._dropifx", ShardedIndexDefinitionCommands.Of(DropIndexCommands.DropIfExists)),
            ("ft._dropindexifx", ShardedIndexDefinitionCommands.Of(DropIndexCommands.DropIfExists)),
            ("ft._restore", ShardedIndexDefinitionCommands.Of(RestoreIndexDefinitionsCommand.Run)),
        ];
    }
}
