namespace AkkaKv.Keyspace.Values.Types;

/// <summary>The 64-bit id by which RDB files identify a module's data type: a name of nine 6-bit characters, followed by a 10-bit version.</summary>
internal static class RdbModuleTypeId
{
    private const int Length = 9;
    private const int VersionBits = 10;
    private const int CharacterBits = 6;
    private const string Characters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    /// <summary>Encodes a module type's name and version as its RDB module id.</summary>
    public static ulong Of(string name, int version)
    {
        if (name.Length != Length || !name.All(Characters.Contains) || version >> VersionBits != 0)
        {
            throw new ArgumentException($"RDB files cannot name the module type {name}, version {version}.");
        }

        var number = 0UL;
        foreach (var character in name)
        {
            number = (number << CharacterBits) | (uint)Characters.IndexOf(character);
        }

        return (number << VersionBits) | (uint)version;
    }

    /// <summary>Extracts the encoding version from an RDB module id.</summary>
    public static int VersionOf(ulong number) => (int)(number & ((1 << VersionBits) - 1));

    /// <summary>Extracts the type name from an RDB module id.</summary>
    public static string NameOf(ulong number) => string.Create(Length, number >> VersionBits, static (name, rest) =>
    {
        for (var index = Length - 1; index >= 0; index--, rest >>= CharacterBits)
        {
            name[index] = Characters[(int)(rest & ((1 << CharacterBits) - 1))];
        }
    });
}
