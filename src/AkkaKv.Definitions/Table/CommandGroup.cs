namespace AkkaKv.Definitions.Table;

/// <summary>The group under which a command is documented.</summary>
public enum CommandGroup
{
    /// <summary>The group of commands that work on keys of any type.</summary>
    Generic,

    /// <summary>The group of string commands.</summary>
    String,

    /// <summary>The group of list commands.</summary>
    List,

    /// <summary>The group of set commands.</summary>
    Set,

    /// <summary>The group of sorted set commands.</summary>
    SortedSet,

    /// <summary>The group of hash commands.</summary>
    Hash,

    /// <summary>The group of pub/sub commands.</summary>
    PubSub,

    /// <summary>The group of transaction commands.</summary>
    Transactions,

    /// <summary>The group of connection management commands.</summary>
    Connection,

    /// <summary>The group of server management commands.</summary>
    Server,

    /// <summary>The group of script and function commands.</summary>
    Scripting,

    /// <summary>The group of HyperLogLog commands.</summary>
    HyperLogLog,

    /// <summary>The group of cluster commands.</summary>
    Cluster,

    /// <summary>The group of sentinel commands.</summary>
    Sentinel,

    /// <summary>The group of geospatial commands.</summary>
    Geo,

    /// <summary>The group of stream commands.</summary>
    Stream,

    /// <summary>The group of bitmap commands.</summary>
    Bitmap,

    /// <summary>The commands on arrays.</summary>
    Array,

    /// <summary>The group of commands that Redis provides through modules.</summary>
    Module,
}
