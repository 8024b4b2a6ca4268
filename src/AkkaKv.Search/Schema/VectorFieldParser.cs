namespace AkkaKv.Search.Schema;

/// <summary>Reads the arguments after VECTOR in a schema: the algorithm, a count, and that many names and values.</summary>
internal static class VectorFieldParser
{
    private static readonly string[] Mandatory = ["TYPE", "DIM", "DISTANCE_METRIC"];
    private static readonly string[] OfFlat = [.. Mandatory, "INITIAL_CAP", "BLOCK_SIZE"];
    private static readonly string[] OfHnsw = [.. OfFlat, "M", "EF_CONSTRUCTION", "EF_RUNTIME", "EPSILON"];
    private static readonly string[] OfVamana =
        [.. Mandatory, "GRAPH_MAX_DEGREE", "CONSTRUCTION_WINDOW_SIZE", "SEARCH_WINDOW_SIZE", "EPSILON", "COMPRESSION", "TRAINING_THRESHOLD", "REDUCE"];

    private static readonly string[] Compressions = ["LVQ4", "LVQ8", "LVQ4x4", "LVQ4x8", "LeanVec4x8", "LeanVec8x8"];

    /// <summary>Parses the algorithm and options of a VECTOR field.</summary>
    public static VectorField Read(ArgumentCursor cursor, int number, string identifier, string name)
    {
        string algorithm = cursor.AcceptAny("FLAT", "HNSW", "SVS-VAMANA") ?? throw Unknown(cursor, "vector similarity algorithm");
        int count = (int)cursor.ReadInteger("vector similarity number of parameters", 0, int.MaxValue);
        if (count % 2 != 0)
        {
            throw new SearchException($"Bad number of arguments for vector similarity index: got {count} but expected even number");
        }

        var field = new VectorField
        {
            Number = number,
            Identifier = identifier,
            Name = name,
            Algorithm = algorithm == "FLAT" ? VectorAlgorithm.Flat : VectorAlgorithm.Hnsw,
            Type = default,
            Dimensions = 0,
            Metric = default,
            Vamana = algorithm == "SVS-VAMANA" ? new VamanaOptions() : null,
        };
        List<string> missing = [.. Mandatory];
        for (int read = 0; read < count; read += 2)
        {
            if (cursor.Remaining == 0)
            {
                throw new SearchException($"Expected {count} parameters but got {read}");
            }

            string option = cursor.AcceptAny(field.Algorithm == VectorAlgorithm.Flat ? OfFlat : field.Vamana is null ? OfHnsw : OfVamana)
                ?? throw ArgumentCursor.Bad($"algorithm {algorithm}", cursor.Shown);
            field = ReadValue(cursor, field, option, $"vector similarity {algorithm} index `{option}`");
            missing.Remove(option);
        }

        if (field.Vamana is { Compression: null } plain)
        {
            field = field with { Vamana = new VamanaOptions(plain.GraphDegree) };
        }

        return missing.Count == 0
            ? field
            : throw new SearchException($"Missing mandatory parameter: cannot create {algorithm} index without specifying {missing[0]} argument");
    }

    private static VectorField ReadValue(ArgumentCursor cursor, VectorField field, string option, string subject)
    {
        if (option is "INITIAL_CAP" or "BLOCK_SIZE" or "REDUCE")
        {
            // The INITIAL_CAP and BLOCK_SIZE hints are ignored, because memory is allocated as vectors arrive. REDUCE belongs to a compression.
            cursor.ReadInteger(subject, 0, long.MaxValue);
            return field;
        }

        return option switch
        {
            "TYPE" => field with
            {
                Type = (VectorType?)AcceptName(cursor, SchemaKeywords.VectorTypes) ?? throw Unknown(cursor, subject),
            },
            "DISTANCE_METRIC" => field with { Metric = (VectorMetric?)AcceptName(cursor, SchemaKeywords.Metrics) ?? throw Unknown(cursor, subject) },
            "DIM" => field with { Dimensions = (int)cursor.ReadInteger(subject, 1, SchemaLimits.DimensionsMax) },
            "M" => field with { M = (int)cursor.ReadInteger(subject, 2, SchemaLimits.MMax) },
            "GRAPH_MAX_DEGREE" => WithDegree(field, (int)cursor.ReadInteger(subject, 1, 2 * SchemaLimits.MMax)),
            "COMPRESSION" => field with { Vamana = field.Vamana! with { Compression = cursor.AcceptAny(Compressions) ?? throw Unknown(cursor, subject) } },
            "TRAINING_THRESHOLD" => field with { Vamana = field.Vamana! with { TrainingThreshold = (int)cursor.ReadInteger(subject, 1, int.MaxValue) } },
            "EF_CONSTRUCTION" or "CONSTRUCTION_WINDOW_SIZE" =>
                field with { EfConstruction = (int)cursor.ReadInteger(subject, 1, SchemaLimits.EfConstructionMax) },
            "EF_RUNTIME" or "SEARCH_WINDOW_SIZE" => field with { EfRuntime = (int)cursor.ReadInteger(subject, 1, SchemaLimits.EfRuntimeMax) },
            _ => field with { Epsilon = cursor.ReadNumber(subject, 0, double.MaxValue) },
        };
    }

    /// <summary>The lowest layer of an HNSW graph has twice M neighbours.</summary>
    private static VectorField WithDegree(VectorField field, int degree) =>
        field with { M = Math.Max(degree / 2, 2), Vamana = field.Vamana! with { GraphDegree = degree } };

    private static int? AcceptName(ArgumentCursor cursor, string[] names) => cursor.AcceptAny(names) is { } name ? Array.IndexOf(names, name) : null;

    private static SearchException Unknown(ArgumentCursor cursor, string subject) =>
        ArgumentCursor.Bad(subject, $"Unknown argument `{SearchErrors.Show(cursor.Read(subject))}`");
}
