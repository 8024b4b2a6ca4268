namespace AkkaKv.Hosting;

/// <summary>A node cannot run with the options that it was given, or refuses a reset. The message says what is wrong.</summary>
public sealed class AkkaKvException : Exception
{
    internal AkkaKvException(string message, Exception? cause = null) : base(message, cause)
    {
    }
}
