namespace AkkaKv.Search.Schema;

/// <summary>How the nearest vectors are found.</summary>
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
    /// <summary>1 minus the cosine of the angle between two vectors.</summary>
    Cosine,

    /// <summary>1 minus the inner product of two vectors.</summary>
    InnerProduct,

    /// <summary>The squared Euclidean distance between two vectors.</summary>
    L2,
}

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
