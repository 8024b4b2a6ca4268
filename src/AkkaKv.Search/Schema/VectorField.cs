namespace AkkaKv.Search.Schema;

/// <summary>How the nearest vectors are found.</summary>
public enum VectorAlgorithm
{
    /// <summary>By comparing all.</summary>
    Flat,

    /// <summary>Approximately, in a graph.</summary>
    Hnsw,
}

/// <summary>The type of a vector's components.</summary>
public enum VectorType
{
    /// <summary>IEEE 754, 32 bits.</summary>
    Float32,

    /// <summary>IEEE 754, 64 bits.</summary>
    Float64,

    /// <summary>IEEE 754, 16 bits.</summary>
    Float16,
}

/// <summary>The distance of two vectors.</summary>
public enum VectorMetric
{
    /// <summary>1 minus the cosine of their angle.</summary>
    Cosine,

    /// <summary>1 minus their inner product.</summary>
    InnerProduct,

    /// <summary>The square of their Euclidean distance.</summary>
    L2,
}

/// <summary>VECTOR.</summary>
public sealed record VectorField : FieldDefinition
{
    /// <summary>FLAT or HNSW.</summary>
    public required VectorAlgorithm Algorithm { get; init; }

    /// <summary>TYPE.</summary>
    public required VectorType Type { get; init; }

    /// <summary>DIM.</summary>
    public required int Dimensions { get; init; }

    /// <summary>DISTANCE_METRIC.</summary>
    public required VectorMetric Metric { get; init; }

    /// <summary>M: the links of a node in a layer of the graph.</summary>
    public int M { get; init; } = 16;

    /// <summary>EF_CONSTRUCTION: the candidates from which a new node's links are chosen.</summary>
    public int EfConstruction { get; init; } = 200;

    /// <summary>EF_RUNTIME: the candidates that a KNN query keeps.</summary>
    public int EfRuntime { get; init; } = 10;

    /// <summary>EPSILON: how far beyond its radius a range query looks, as a share of the radius.</summary>
    public double Epsilon { get; init; } = 0.01;

    /// <summary>The size of a vector in a hash or a query.</summary>
    public int VectorBytes => Dimensions * Type switch { VectorType.Float64 => sizeof(double), VectorType.Float32 => sizeof(float), _ => sizeof(short) };
}
