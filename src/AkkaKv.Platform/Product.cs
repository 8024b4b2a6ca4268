namespace AkkaKv.Platform;

/// <summary>Facts about this build of AkkaKv.</summary>
public static class Product
{
    /// <summary>The release version.</summary>
    public static string Version { get; } = typeof(Product).Assembly.GetName().Version?.ToString(3) ?? "";
}
