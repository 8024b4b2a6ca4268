namespace AkkaKv.Definitions.Table;

/// <summary>A module of Redis 8 whose commands and types are built in. Frameworks look for it by its name before they use them.</summary>
public sealed class BuiltInModule
{
    /// <summary>The version number that loaded modules report in Redis 8.8, with two decimal digits each for the minor and patch version.</summary>
    private const int Redis88Version = 80800;

    private BuiltInModule(CommandRow[] rows)
    {
        Rows = rows;
        foreach (CommandRow row in rows.SelectMany(row => row.Subcommands.Prepend(row)))
        {
            row.Module = this;
        }
    }

    /// <summary>The vector sets module. It is the only module that ships inside Redis 8 itself, so a Redis may have it without the others.</summary>
    public static BuiltInModule VectorSets { get; } = new(VectorSetCommandDefinitions.Rows)
    {
        Name = "vectorset",
        Version = 1,
        FileNames = [],
        Options = "handle-io-errors|handle-repl-async-load",
        NewestCommand = "VSETATTR",
        HasUpperCaseNames = true,
    };

    /// <summary>The search module. Its indexes are definitions stored beside the keys.</summary>
    public static BuiltInModule Search { get; } = new([.. SearchCommandDefinitions.Rows, .. SearchVocabularyCommandDefinitions.Rows])
    {
        Name = "search",
        FileNames = ["redisearch.so", "redisearch-oss.so", "libsearch.so"],
        Options = "handle-io-errors",
        NewestCommand = "FT._CREATEIFNX",
    };

    /// <summary>The time series module.</summary>
    public static BuiltInModule TimeSeries { get; } = new(TimeSeriesCommandDefinitions.Rows)
    {
        Name = "timeseries",
        FileNames = ["redistimeseries.so"],
        Options = "handle-io-errors",
        NewestCommand = "TS.DEL",
        LoadArguments =
        [
            ("RETENTION_POLICY", "ts-retention-policy"), ("DUPLICATE_POLICY", "ts-duplicate-policy"), ("ENCODING", "ts-encoding"),
            ("CHUNK_SIZE_BYTES", "ts-chunk-size-bytes"), ("IGNORE_MAX_TIME_DIFF", "ts-ignore-max-time-diff"),
            ("IGNORE_MAX_VAL_DIFF", "ts-ignore-max-val-diff"), ("NUM_THREADS", "ts-num-threads"),
        ],
    };

    /// <summary>All built-in modules.</summary>
    public static IReadOnlyList<BuiltInModule> All { get; } =
    [
        new(JsonCommandDefinitions.Rows)
        {
            Name = "ReJSON",
            FileNames = ["rejson.so", "librejson.so", "libjson.so"],
            Options = "handle-io-errors",
            NewestCommand = "JSON.MERGE",
        },
        new([.. BloomCommandDefinitions.Rows, .. CuckooCommandDefinitions.Rows, .. CountMinCommandDefinitions.Rows, .. TopKCommandDefinitions.Rows,
            .. TDigestCommandDefinitions.Rows])
        {
            Name = "bf",
            FileNames = ["redisbloom.so"],
            Options = "",
            NewestCommand = "TDIGEST.MERGE",
            LoadArguments = [("ERROR_RATE", "bf-error-rate"), ("INITIAL_SIZE", "bf-initial-size"), ("CF_MAX_EXPANSIONS", "cf-max-expansions")],
        },
        VectorSets,
        Search,
        TimeSeries,
    ];

    /// <summary>The module's name in MODULE LIST.</summary>
    public required string Name { get; init; }

    /// <summary>The module's version in MODULE LIST.</summary>
    public int Version { get; private init; } = Redis88Version;

    /// <summary>The file names of the module's library in the <c>loadmodule</c> lines of Redis and Valkey.</summary>
    public required IReadOnlyList<string> FileNames { get; init; }

    /// <summary>The module's options as INFO shows them.</summary>
    public required string Options { get; init; }

    /// <summary>
    /// The command that was added to the module most recently. A server that knows this command supports all of the module's types and write commands.
    /// </summary>
    public required string NewestCommand { get; init; }

    /// <summary>The arguments that the module accepts on its <c>loadmodule</c> line, each with the name of the configuration parameter that it sets.</summary>
    public IReadOnlyList<(string Name, string Parameter)> LoadArguments { get; init; } = [];

    /// <summary>Whether Redis shows the module's command names in upper case in errors, COMMAND and INFO.</summary>
    internal bool HasUpperCaseNames { get; private init; }

    internal IReadOnlyList<CommandRow> Rows { get; }

    /// <summary>Finds the built-in module that replaces the library at a <c>loadmodule</c> path, by its file name; null if there is none.</summary>
    public static BuiltInModule? OfFile(string path) => All.FirstOrDefault(module => module.FileNames.Contains(Path.GetFileName(path)));
}
