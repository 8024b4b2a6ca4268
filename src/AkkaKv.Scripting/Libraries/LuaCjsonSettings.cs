namespace AkkaKv.Scripting.Libraries;

/// <summary>The settings of cjson.encode_… and cjson.decode_…, with their defaults.</summary>
internal sealed class LuaCjsonSettings
{
    public bool SparseConvert { get; set; }

    public int SparseRatio { get; set; } = 2;

    public int SparseSafe { get; set; } = 10;

    public int EncodeDepthMax { get; set; } = 1000;

    public int DecodeDepthMax { get; set; } = 1000;

    /// <summary>How cjson encodes infinities and NaN: refused, written as they are, or written as null.</summary>
    public NonFiniteNumberEncoding EncodeInvalidNumbers { get; set; }

    /// <summary>Whether cjson decodes hexadecimal numbers, infinities and NaN.</summary>
    public bool DecodeInvalidNumbers { get; set; } = true;

    /// <summary>Whether decoded arrays get a metatable that marks them, so that an empty one is encoded as an array again.</summary>
    public bool MarksArrays { get; set; }

    public int Precision { get; set; } = 14;

    public bool KeepBuffer { get; set; } = true;
}

/// <summary>How to encode infinities and NaN, which JSON does not have.</summary>
internal enum NonFiniteNumberEncoding
{
    Refused,
    Written,
    Null,
}
