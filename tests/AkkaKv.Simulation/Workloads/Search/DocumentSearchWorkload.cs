using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Search;

/// <summary>
/// A search workload with one index of hashes or JSON documents spread over all hash slots. One client writes the documents, and another searches them through
/// a router.
/// </summary>
internal sealed class DocumentSearchWorkload(WorkloadContext context, SimulationRandom random, bool isJson) : IVerifiableWorkloadKeys
{
    private const int KeyCount = 120;

    /// <summary>The number of keys that get most of the writes. The remaining keys are thus mostly left unchanged while their hash slots move.</summary>
    private const int BusyKeyCount = 20;

    private const int ExpiringKeyCount = 8;
    private const int FilledAtOnce = 20;
    private const long WritePauseMs = 100;
    private const long SearchPauseMs = 60;

    private readonly SimulatedRedisClient _writer = new(context, random, "document-writer");
    private readonly SimulatedRedisClient _searcher = new(context, random, "searcher", needsRouter: true);
    private readonly List<IndexedKeyWriteHistory> _keys = [];

    /// <summary>The send time of the FT.CREATE that all shards have acknowledged; null while the index still has to be created.</summary>
    private long? _createdAtMs;

    /// <summary>The number of queries whose results were compared with a scan.</summary>
    public long Compared { get; private set; }

    public IReadOnlyList<string> Keys => _keys.ConvertAll(key => key.Name);

    public IEnumerable<WorkloadRequest> FinalReads => _createdAtMs is null ? [] : [WorkloadRequest.Read(Search("*", "LIMIT", "0", $"{KeyCount}"))];

    private string Index => isJson ? "documents" : "hashes";

    private string Prefix => $"{WorkloadContext.KeyPrefix}-{Index}";

    /// <summary>
    /// Returns extra query conditions that every document meets. Their only purpose is to slow the query down; with so few documents, it would otherwise finish
    /// without ever yielding.
    /// </summary>
    public static string Ballast(int count) => string.Concat(Enumerable.Range(1_000, count).Select(position => $" -@position:[{position} {position}]"));

    public void Start()
    {
        context.Checked.Add(this);
        context.Repeat(random, WritePauseMs, Write);
        context.Repeat(random, SearchPauseMs, next => (_createdAtMs is null ? Create : (Action<Action>)Query)(next));
    }

    public void CheckFinal(RequestResult answer) =>
        Check(answer, new OrderedTimestamp(answer.SentMs, long.MaxValue), _ => true, comparison => comparison.CheckAll());

    private void Create(Action next)
    {
        string[] Field(string name, params string[] type) => isJson ? [$"$.{name}", "AS", name, .. type] : [name, .. type];
        var create = WorkloadRequest.Write(
        [
            "FT.CREATE", Index, "ON", isJson ? "JSON" : "HASH", "PREFIX", "1", Prefix, "SCHEMA", .. Field("number", "NUMERIC"), .. Field("color", "TAG"),
            .. Field("words", "TEXT"),
            .. Field("position", "NUMERIC", "SORTABLE"), .. Field("vector", "VECTOR", "FLAT", "6", "TYPE", "FLOAT32", "DIM", "1", "DISTANCE_METRIC", "L2"),
        ]);
        _searcher.Send(create, answer =>
        {
            if (answer.Outcome == RequestOutcome.Executed && (IndexErrorClassifier.Says(answer.Reply, "Index already exists") || answer.Result.Text == "OK"))
            {
                _createdAtMs = answer.SentMs;
            }

            next();
        });
    }

    private void Write(Action next)
    {
        var added = Enumerable.Range(_keys.Count, Math.Min(FilledAtOnce, KeyCount - _keys.Count)).ToList();
        _keys.AddRange(added.Select(keyNumber => new IndexedKeyWriteHistory(context, $"{Prefix}{keyNumber}}}")));
        var keyNumbers = added.Count > 0 ? added : [(int)random.Between(0, (random.Chance(0.8) ? BusyKeyCount : KeyCount) - 1)];
        var writes = keyNumbers.ConvertAll(keyNumber => NewWrite(keyNumber, isDeletion: added.Count == 0 && random.Chance(0.2)));
        _writer.Send(writes.ConvertAll(write => write.Request), answers =>
        {
            foreach (var (write, answer) in writes.Zip(answers))
            {
                OnAnswered(write.Version, answer);
            }

            next();
        });
    }

    private (DocumentVersion Version, WorkloadRequest Request) NewWrite(int keyNumber, bool isDeletion)
    {
        var (key, ttlMs) = (_keys[keyNumber].Name, keyNumber < ExpiringKeyCount && !isDeletion ? random.Pick(100L, 700, 2_500) : (long?)null);
        var version = new DocumentVersion(context.NextNumber(), OrderedTimestamp.Now(context)) { IsDeletion = isDeletion, TtlMs = ttlMs };
        _keys[keyNumber].Add(version);
        string[] command = isDeletion ? ["DEL", key] : isJson ? version.ToJson(key) : version.ToHash(key);
        return (version, ttlMs is null ? WorkloadRequest.Write(command) : WorkloadRequest.Transaction(command, ["PEXPIRE", key, $"{ttlMs}"]));
    }

    private void OnAnswered(DocumentVersion write, RequestResult answer)
    {
        if (write.TtlMs is { } ttlMs)
        {
            context.NoteShortTtl(answer, ttlMs);
        }

        write.IsRefused = answer.Outcome == RequestOutcome.Refused;
        if (write is { IsRefused: true, Confirmed: not null })
        {
            throw new InvariantViolation("search", $"{answer}, but a search has shown that document");
        }

        if (answer is { Outcome: RequestOutcome.Executed, Result: not null })
        {
            write.Confirmed ??= OrderedTimestamp.Now(context);
        }
    }

    private void Query(Action next)
    {
        var (color, fruit) = (random.Pick([.. DocumentVersion.Colors]), random.Pick([.. DocumentVersion.Fruits]));
        var (offset, count) = (random.Pick(0, 0, 7, 30), random.Pick(5, 20));
        var ballast = Ballast(random.Chance(0.06) ? 2_000 : random.Pick(0, 0, 200));
        switch (random.Between(0, 4))
        {
            case 0:
                Ask(Search($"-@color:{{{color}}}{ballast}", "LIMIT", "0", $"{KeyCount}"), version => version.Color != color,
                    comparison => comparison.CheckAll());
                break;
            case 1:
                Ask(Search($"ripe {fruit}{ballast}", "LIMIT", "0", $"{KeyCount}"), version => version.Fruit == fruit, comparison => comparison.CheckAll());
                break;
            case 2:
                Ask(Search($"@position:[10 +inf]{ballast}", "SORTBY", "position", "LIMIT", $"{offset}", $"{count}"), version => version.Position >= 10,
                    comparison => comparison.CheckPage(offset, count));
                break;
            case 3:
                var nearest = Search($"@color:{{{color}}}=>[KNN {count} @vector $from AS distance]", "PARAMS", "2", "from", DocumentVersion.Origin, "SORTBY",
                    "distance", "LIMIT", "0", $"{count}");
                Ask(nearest, version => version.Color == color, comparison => comparison.CheckPage(0, count, totalMax: count));
                break;
            default:
                string[] groups = ["FT.AGGREGATE", Index, $"@position:[0 +inf]{ballast}", "LOAD", "1", "@color", "GROUPBY", "1", "@color", "REDUCE", "COUNT",
                    "0", "AS", "count", "DIALECT", "2"];
                Ask(groups, _ => true, comparison => comparison.CheckGroups());
                break;
        }

        void Ask(string[] query, Func<DocumentVersion, bool> matches, Action<SearchResultChecker> check)
        {
            var began = OrderedTimestamp.Now(context);
            _searcher.Send(WorkloadRequest.Read(query), answer =>
            {
                Check(answer, began, matches, check);
                next();
            });
        }
    }

    private string[] Search(string query, params string[] options) => ["FT.SEARCH", Index, query, "RETURN", "1", "number", .. options, "DIALECT", "2"];

    private void Check(RequestResult answer, OrderedTimestamp began, Func<DocumentVersion, bool> matches, Action<SearchResultChecker> check)
    {
        if (answer.Outcome != RequestOutcome.Executed || IndexErrorClassifier.IsTimeout(answer.Reply))
        {
            return;
        }

        if (IndexErrorClassifier.IsIncomplete(answer.Reply))
        {
            if (_createdAtMs is { } createdAtMs && !context.MayHaveLostSince(createdAtMs))
            {
                throw new InvariantViolation("indexes", $"{answer}, but the index was created at {createdAtMs} ms");
            }

            _createdAtMs = null;
            return;
        }

        check(new SearchResultChecker(answer, _keys, began, OrderedTimestamp.Now(context), matches));
        Compared++;
    }
}
