namespace AkkaKv.Persistence.Rdb;

/// <summary>The versions and value types of Redis 8.10, Redis 8.12 and Valkey 9.2. They are read or recognised, but never written.</summary>
/// <remarks>A type number counts only from its version on, because previews of Redis gave some of these numbers to other types.</remarks>
internal static class NewerRdbFormats
{
    public const int TemplatesVersion = 15;
    public const int BitmapsVersion = 16;
    public const int ExpiringSetsVersion = 17;
    public const int PathHashesVersion = 81;

    public const byte TemplateListpackWithNames = 29;
    public const byte TemplateListpack = 30;
    public const byte TemplateArrayWithNames = 31;
    public const byte TemplateArray = 32;
    public const byte Bitmap = 33;
    public const byte ExpiringSetListpack = 34;
    public const byte ExpiringSet = 35;

    /// <summary>In Valkey's numbering.</summary>
    public const byte PathHash = 23;

    public const string CountMinModuleType = "CMSk-TYPE";
}
