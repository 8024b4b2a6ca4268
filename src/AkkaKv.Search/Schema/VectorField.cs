namespace AkkaKv.Search.Schema;

/// <summary>The algorithm that a vector field uses to find the nearest vectors.</summary>
public enum VectorAlgorithm
{
    /// <summary>Exact search, which compares the query with all vectors.</summary>
    Flat,

    /// <summary>Approximate search in an HNSW graph.</summary>
    Hnsw,
}

/// <summary>The type of a vector's components.</summary>
public enum VectorType
{
    /// <summary>Vector components are 32-bit IEEE 754 floating-point numbers.</summary>
    Float32,

    /// <summary>Vector components are 64-bit IEEE 754 floating-point numbers.</summary>
    Float64,

    /// <summary>Vector components are 16-bit IEEE 754 floating-point numbers.</summary>
    Float16,

    /// <summary>Vector components are the upper halves of 32-bit floating-point numbers.</summary>
    BFloat16,

    /// <summary>Vector components are signed bytes.</summary>
    Int8,

    /// <summary>Vector components are unsigned bytes.</summary>
    UInt8,
}

/// <summary>The distance of two vectors.</summary>
public enum VectorMetric
{
    /// <summary>1 minus the cosine of the angle between two vectors.</summary>
    Cosine,

    /// <summary>1 minus the inner product of two vectors.</summary>
    InnerProduct,

    /// <summary>The squared Euclidean distance between two vectors.</summary>
    L2,
}

/// <summary>The options of an SVS-VAMANA field that HNSW lacks. The compression is only reported.</summary>
/// <param name="GraphDegree">GRAPH_MAX_DEGREE: the most neighbours of a vector.</param>
/// <param name="Compression">COMPRESSION; null for none.</param>
/// <param name="TrainingThreshold">TRAINING_THRESHOLD: the number of vectors from which Redis compresses them.</param>
public sealed record VamanaOptions(int GraphDegree = 32, string? Compression = null, int TrainingThreshold = 10_240);

/// <summary>A schema field of type VECTOR.</summary>
public sealed record VectorField : FieldDefinition
{
    /// <summary>The vector search algorithm: FLAT or HNSW.</summary>
    public required VectorAlgorithm Algorithm { get; init; }

    /// <summary>TYPE: the number format of the vector's components.</summary>
    public required VectorType Type { get; init; }

    /// <summary>DIM: the number of components in a vector.</summary>
    public required int Dimensions { get; init; }

    /// <summary>DISTANCE_METRIC: how the distance between two vectors is computed.</summary>
    public required VectorMetric Metric { get; init; }

    /// <summary>The HNSW parameter M, which limits the number of neighbours of a graph node in each layer.</summary>
    public int M { get; init; } = 16;

    /// <summary>EF_CONSTRUCTION: the number of nearest candidates from which the neighbours of a new HNSW graph node are chosen.</summary>
    public int EfConstruction { get; init; } = 200;

    /// <summary>EF_RUNTIME: the number of nearest candidates that a KNN query keeps while it searches the HNSW graph.</summary>
    public int EfRuntime { get; init; } = 10;

    /// <summary>EPSILON: how far beyond its radius a vector range query searches, as a fraction of the radius.</summary>
    public double Epsilon { get; init; } = 0.01;

    /// <summary>Whether the field's JSON path can match several vectors.</summary>
    public bool HasSeveral { get; init; }

    /// <summary>The size in bytes of one vector of this field, as stored in a hash field or passed in a query.</summary>
    public int VectorBytes => Dimensions * Type switch
    {
        VectorType.Float64 => sizeof(double),
        VectorType.Float32 => sizeof(float),
        VectorType.Int8 or VectorType.UInt8 => sizeof(byte),
        _ => sizeof(short),
    };

    /// <summary>Whether the index holds the components as 32-bit floating-point numbers, which represent all of their values exactly.</summary>
    public bool IsWidened => Type is VectorType.BFloat16 or VectorType.Int8 or VectorType.UInt8;

    /// <summary>The size in bytes of one vector in the index.</summary>
    public int StoredBytes => IsWidened ? Dimensions * sizeof(float) : VectorBytes;

    /// <summary>Set if the field was declared as SVS-VAMANA, for which an HNSW graph stands in.</summary>
    public VamanaOptions? Vamana { get; init; }
}
