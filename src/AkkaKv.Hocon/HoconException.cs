namespace AkkaKv.Hocon;

/// <summary>Thrown when text is not valid HOCON, or when a value does not have the requested type.</summary>
/// <param name="message">For a syntax error: <c>Line 3, column 5: the problem.</c></param>
/// <param name="cause">The inner exception, if any.</param>
public sealed class HoconException(string message, Exception? cause = null) : Exception(message, cause);
