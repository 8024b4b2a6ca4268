using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Clients;

/// <summary>Implements CLIENT REPLY in the router. The master keeps answering, because the replies tell the router which requests were executed.</summary>
internal sealed class ClientReplyModeFilter
{
    private bool _isOff;
    private bool _skipsNext;

    /// <summary>Whether the client receives all replies, because neither CLIENT REPLY OFF nor SKIP is in effect.</summary>
    public bool PassesAll => !_isOff && !_skipsNext;

    /// <summary>Applies a CLIENT REPLY command. Returns the command's reply; empty if it has none.</summary>
    public ReadOnlySpan<byte> Apply(in RequestArguments request)
    {
        if (Ascii.EqualsIgnoreCase(request[2], "ON"u8))
        {
            _isOff = _skipsNext = false;
            return "+OK\r\n"u8;
        }
        if (Ascii.EqualsIgnoreCase(request[2], "OFF"u8))
        {
            _isOff = true;
        }
        else if (Ascii.EqualsIgnoreCase(request[2], "SKIP"u8))
        {
            _skipsNext = !_isOff;
        }
        else
        {
            return _isOff ? default : "-ERR syntax error\r\n"u8;
        }

        return default;
    }

    /// <summary>Whether CLIENT REPLY suppresses the reply to the request that is sent now.</summary>
    public bool TakeNext()
    {
        var skips = _isOff || _skipsNext;
        _skipsNext = false;
        return skips;
    }

    /// <summary>Turns replies back on, for RESET.</summary>
    public void Reset() => _isOff = _skipsNext = false;
}
