namespace AkkaKv.Definitions.Parameters;

/// <summary>Which clients may use a feature that can harm the server.</summary>
public enum ProtectedFeatureAccess
{
    /// <summary>No client may use the protected feature.</summary>
    No,

    /// <summary>Every client may use the protected feature, if its ACL user allows it.</summary>
    Yes,

    /// <summary>Only clients on the same machine may use the protected feature.</summary>
    Local,
}
